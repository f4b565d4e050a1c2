/// Loads, validates and renews a server's TLS credentials.
@NullMarked
package io.skerry.daemon.tls;

import org.jspecify.annotations.NullMarked;
