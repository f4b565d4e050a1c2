/// Assembles the subpackages into a client; start at [ClusterConnection]. Nothing in or below this
/// package is public API.
@NullMarked
package io.skerry.client.internal;

import org.jspecify.annotations.NullMarked;
