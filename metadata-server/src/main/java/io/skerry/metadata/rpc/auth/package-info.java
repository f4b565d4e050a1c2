/// Per-call authorization: caller resolution, revocation, impersonation, token scopes, capabilities
/// and read handles.
@NullMarked
package io.skerry.metadata.rpc.auth;

import org.jspecify.annotations.NullMarked;
