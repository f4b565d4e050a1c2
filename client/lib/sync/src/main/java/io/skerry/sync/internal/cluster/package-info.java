/// The endpoint for a directory tree in a cluster.
@NullMarked
package io.skerry.sync.internal.cluster;

import org.jspecify.annotations.NullMarked;
