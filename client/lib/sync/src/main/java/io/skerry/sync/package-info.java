/// The entry point for synchronizing a local folder with a cluster.
@NullMarked
package io.skerry.sync;

import org.jspecify.annotations.NullMarked;
