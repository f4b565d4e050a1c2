/// Holds back changes that are dangerous: mass deletions and rewrites, open databases, exposed
/// files and files that would run commands.
@NullMarked
package io.skerry.sync.internal.engine.guard;

import org.jspecify.annotations.NullMarked;
