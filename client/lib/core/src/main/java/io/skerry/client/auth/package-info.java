/// Obtains and renews client certificates: from a join token ([JoinClient]), an access token
/// ([TokenLogin]) or PEM files ([IdentityFiles]).
@NullMarked
package io.skerry.client.auth;

import org.jspecify.annotations.NullMarked;
