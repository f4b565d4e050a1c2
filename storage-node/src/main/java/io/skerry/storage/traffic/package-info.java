/// Stream admission control, stall detection and traffic counters. Independent of gRPC and RocksDB.
@NullMarked
package io.skerry.storage.traffic;

import org.jspecify.annotations.NullMarked;
