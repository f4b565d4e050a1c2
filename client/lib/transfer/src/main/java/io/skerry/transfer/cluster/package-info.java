/// A Skerry cluster as a store.
@NullMarked
package io.skerry.transfer.cluster;

import org.jspecify.annotations.NullMarked;
