package io.skerry.client.internal.transport;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.EnrollReply;
import io.skerry.proto.rpc.EnrollRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.security.EnrollmentSecret;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;

/// Requests a join token with an enrollment secret. The CA is not known yet, so TLS accepts any
/// server and an HMAC authenticates the response. An impostor learns nothing that it can use: the
/// secret is not sent, and the token works only with the caller's private key.
public final class EnrollCall {
  private static final long ATTEMPT_MILLIS = 10_000;

  private final EnrollmentSecret secret;
  private final EnrollRequest request;

  public EnrollCall(EnrollmentSecret secret, String name, PublicKey key) {
    this.secret = secret;
    this.request =
        EnrollRequest.newBuilder()
            .setRole(WireEnum.ROLE.encode(secret.role()))
            .setName(name)
            .setPublicKey(ByteString.copyFrom(key.getEncoded()))
            .setMac(ByteString.copyFrom(secret.requestMac(name, key.getEncoded())))
            .build();
  }

  /// Tries each join address once and returns the token.
  public String execute(List<String> servers) throws SkerryException {
    List<String> errors = new ArrayList<>();
    for (String server : servers) {
      try {
        EnrollReply reply = send(server);
        byte[] expected = secret.replyMac(request.getMac().toByteArray(), reply.getToken());
        if (MessageDigest.isEqual(expected, reply.getMac().toByteArray())) {
          return reply.getToken();
        }
        errors.add(server + ": the server does not know the enrollment secret");
      } catch (StatusRuntimeException e) {
        JoinCall.throwIfNotRetryable(ErrorTrailer.detail(e));
        errors.add(server + ": " + ErrorTrailer.reason(e));
      }
    }
    throw new SkerryException(ErrorCode.UNAVAILABLE, "", String.join("; ", errors));
  }

  private EnrollReply send(String server) {
    var trust = InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0];
    return JoinCall.send(server, trust, JoinServiceGrpc.getEnrollMethod(), request, ATTEMPT_MILLIS);
  }
}
