/// Collects diagnostics for `skerry support-bundle`.
@NullMarked
package io.skerry.cli.support;

import org.jspecify.annotations.NullMarked;
