package io.skerry.transport.marshal;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/// Rejects oversized messages before decoding. Used for messages without blocks on a port whose
/// size limit is set for bulk data.
record SizeLimitedMessages<M>(MethodDescriptor.Marshaller<M> delegate)
    implements MethodDescriptor.Marshaller<M> {
  @Override
  public InputStream stream(M message) {
    return delegate.stream(message);
  }

  @Override
  public M parse(InputStream stream) {
    try {
      if (!(stream instanceof KnownLength)
          || stream.available() > BulkMarshaller.MAX_ENVELOPE_BYTES) {
        throw Status.INTERNAL
            .withDescription("message is too large or is compressed")
            .asRuntimeException();
      }
      return delegate.parse(stream);
    } catch (IOException e) {
      throw Status.INTERNAL.withDescription(e.getMessage()).withCause(e).asRuntimeException();
    }
  }
}
