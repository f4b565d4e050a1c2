/// gRPC marshallers that move chunk data through pooled buffers without copying it.
@NullMarked
package io.skerry.transport.marshal;

import org.jspecify.annotations.NullMarked;
