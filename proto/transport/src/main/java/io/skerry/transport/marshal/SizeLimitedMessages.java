package io.skerry.transport.marshal;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/// Messages without blocks on a port that takes messages of blocks: they are not decoded if they
/// are as long.
record SizeLimitedMessages<M>(MethodDescriptor.Marshaller<M> plain)
    implements MethodDescriptor.Marshaller<M> {
  @Override
  public InputStream stream(M message) {
    return plain.stream(message);
  }

  @Override
  public M parse(InputStream stream) {
    try {
      if (!(stream instanceof KnownLength)
          || stream.available() > BulkMarshaller.MAX_ENVELOPE_BYTES) {
        throw Status.INTERNAL
            .withDescription("the message is too long, or compressed")
            .asRuntimeException();
      }
      return plain.parse(stream);
    } catch (IOException e) {
      throw Status.INTERNAL.withDescription(e.getMessage()).withCause(e).asRuntimeException();
    }
  }
}
