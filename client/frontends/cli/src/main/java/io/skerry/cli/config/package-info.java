/// Resolves arguments, options and environment variables to a cluster, identity and paths, and
/// opens connections. The client library reads the configuration files.
@NullMarked
package io.skerry.cli.config;

import org.jspecify.annotations.NullMarked;
