/// Mutual TLS, peer identities, tokens and the interceptors that authorize a call.
@NullMarked
package io.skerry.transport.security;

import org.jspecify.annotations.NullMarked;
