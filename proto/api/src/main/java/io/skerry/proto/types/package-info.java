/// Value types shared by clients and servers: IDs, error codes, capabilities, receipts, block
/// layout and erasure coding. Contains no I/O, logging or clocks. A type belongs here only if
/// correctness requires both sides to agree on it.
@NullMarked
package io.skerry.proto.types;

import org.jspecify.annotations.NullMarked;
