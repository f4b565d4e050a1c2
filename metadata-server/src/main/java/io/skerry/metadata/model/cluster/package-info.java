/// Rows of the cluster: its identity, servers, metadata groups, join tokens and paused jobs.
@NullMarked
package io.skerry.metadata.model.cluster;

import org.jspecify.annotations.NullMarked;
