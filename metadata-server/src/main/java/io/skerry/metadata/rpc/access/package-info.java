/// Carries accounts, credentials and policy over mirror links (ADR 0053).
@NullMarked
package io.skerry.metadata.rpc.access;

import org.jspecify.annotations.NullMarked;
