/// Copies and compares the trees of two namespaces.
@NullMarked
package io.skerry.sync.namespace;

import org.jspecify.annotations.NullMarked;
