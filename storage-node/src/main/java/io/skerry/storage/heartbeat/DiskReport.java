package io.skerry.storage.heartbeat;

import io.skerry.proto.rpc.Telemetry;
import io.skerry.storage.chunk.DiskSpace;
import java.util.List;

/// The disk status that a node reports in a heartbeat.
///
/// @param space capacity and free space of the disks in use
/// @param cacheBytes size of the site cache; 0 if there is none
/// @param failedDisks a description of each offline disk
/// @param indexCorruption a description of corruption in the chunk indexes, or empty
/// @param telemetry each disk and the node's traffic, for display
public record DiskReport(
    DiskSpace space,
    long cacheBytes,
    List<String> failedDisks,
    String indexCorruption,
    Telemetry telemetry) {}
