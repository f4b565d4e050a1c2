/// The web console: an HTTP server that calls the cluster with one user's identity. Start with
/// [io.skerry.console.Console].
@NullMarked
package io.skerry.console;

import org.jspecify.annotations.NullMarked;
