package io.skerry.metadata.raft.transport;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.skerry.proto.types.FormatLevel;
import java.util.regex.Pattern;

/// The gRPC header in which a metadata server reports its highest supported format level to peers.
public final class FormatHeader {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("skerry-supported-format-level", Metadata.ASCII_STRING_MARSHALLER);
  private static final Pattern LEVEL = Pattern.compile("[0-9]{1,9}");

  private FormatHeader() {}

  static ClientInterceptor sender() {
    Metadata headers = new Metadata();
    headers.put(KEY, Integer.toString(FormatLevel.supported()));
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// Returns the highest level that the caller supports, or 0 if the header is missing or invalid.
  public static int of(Metadata headers) {
    String value = headers.get(KEY);
    return value != null && LEVEL.matcher(value).matches() ? Integer.parseInt(value) : 0;
  }
}
