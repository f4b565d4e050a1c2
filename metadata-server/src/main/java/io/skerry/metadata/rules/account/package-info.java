/// Keeps uids and gids from passing to other accounts, and moves files between them (ADR 0067).
@NullMarked
package io.skerry.metadata.rules.account;

import org.jspecify.annotations.NullMarked;
