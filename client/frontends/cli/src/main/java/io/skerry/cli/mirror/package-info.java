/// The commands that mirror namespaces between clusters.
@NullMarked
package io.skerry.cli.mirror;

import org.jspecify.annotations.NullMarked;
