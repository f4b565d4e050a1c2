/// Copies and compares the trees of two namespaces.
@NullMarked
package io.skerry.sync.mirror.replication;

import org.jspecify.annotations.NullMarked;
