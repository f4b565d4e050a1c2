/// Gathers the facts from which the permissions of a copy are decided.
@NullMarked
package io.skerry.sync.internal.engine.access;

import org.jspecify.annotations.NullMarked;
