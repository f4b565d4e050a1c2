/// Asks ahead for programs that go through a directory while the service is far away (ADR 0123).
/// Start with {@link io.skerry.fuse.ahead.Lookahead}.
@NullMarked
package io.skerry.fuse.ahead;

import org.jspecify.annotations.NullMarked;
