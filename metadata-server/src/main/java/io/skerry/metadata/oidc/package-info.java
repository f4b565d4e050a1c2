/// The client of the OpenID Connect provider, and the task that renews its accounts (ADR 0052).
@NullMarked
package io.skerry.metadata.oidc;

import org.jspecify.annotations.NullMarked;
