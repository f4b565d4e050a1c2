/// Conversions between shared values and protobuf messages, for both ends of a call.
@NullMarked
package io.skerry.proto.wire;

import org.jspecify.annotations.NullMarked;
