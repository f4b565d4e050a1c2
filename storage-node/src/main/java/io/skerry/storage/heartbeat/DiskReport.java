package io.skerry.storage.heartbeat;

import io.skerry.storage.chunk.DiskSpace;
import java.util.List;

/// What a node says of its disks in a heartbeat.
///
/// @param space of those that are in use
/// @param lost for each of the others, which it is and why
/// @param damage in the lists of chunks of those in use; empty if there is none
public record DiskReport(DiskSpace space, List<String> lost, String damage) {}
