/// Runs a cluster on one machine, for `skerry dev` and for tests.
@NullMarked
package io.skerry.localcluster;

import org.jspecify.annotations.NullMarked;
