/// Heartbeats to the leaders of the root group and of each data group, and execution of the tasks
/// in their responses. The metadata service never calls the node. Start with {@link
/// io.skerry.storage.heartbeat.StorageMembership}.
@NullMarked
package io.skerry.storage.heartbeat;

import org.jspecify.annotations.NullMarked;
