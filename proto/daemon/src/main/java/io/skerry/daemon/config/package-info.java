/// The configuration files of the servers. Each file is a record whose components carry a {@link
/// io.skerry.daemon.config.Key}; parsing, templates and the reference page all derive from it.
///
/// The command line writes templates without Jackson on its class path, so only {@link
/// io.skerry.daemon.config.ConfigBinder} may use Jackson.
@NullMarked
package io.skerry.daemon.config;

import org.jspecify.annotations.NullMarked;
