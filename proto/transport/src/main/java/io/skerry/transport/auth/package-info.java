/// TLS contexts, and the interceptors that authorize a call.
@NullMarked
package io.skerry.transport.auth;

import org.jspecify.annotations.NullMarked;
