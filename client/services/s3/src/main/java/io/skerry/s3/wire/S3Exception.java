package io.skerry.s3.wire;

import java.io.IOException;

/// An error response. It has no stack trace, because errors such as NoSuchKey are routine.
public final class S3Exception extends IOException {
  private static final long serialVersionUID = 1L;

  private final S3Error error;
  private final String reason;

  S3Exception(S3Error error, String reason) {
    super(reason);
    this.error = error;
    this.reason = reason;
  }

  public S3Error error() {
    return error;
  }

  public String reason() {
    return reason;
  }

  /// Returns the body of the response.
  public XmlWriter toXml(String requestId) {
    return XmlWriter.withoutNamespace("Error")
        .add("Code", error.code())
        .add("Message", reason)
        .add("RequestId", requestId);
  }

  /// Like [#toXml], for clients of the Security Token Service.
  XmlWriter toStsXml(String requestId) {
    return XmlWriter.stsDocument("ErrorResponse")
        .start("Error")
        .add("Type", error.status() < 500 ? "Sender" : "Receiver")
        .add("Code", error.code())
        .add("Message", reason)
        .end()
        .add("RequestId", requestId);
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }

  /// Returns the failure for a request that has waited too long for its turn.
  public static S3Exception busy() {
    return S3Error.SLOW_DOWN.because("The gateway is busy. Reduce the request rate.");
  }
}
