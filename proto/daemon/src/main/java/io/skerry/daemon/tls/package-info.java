/// Certificate renewal and checks on the secret files of a server.
@NullMarked
package io.skerry.daemon.tls;

import org.jspecify.annotations.NullMarked;
