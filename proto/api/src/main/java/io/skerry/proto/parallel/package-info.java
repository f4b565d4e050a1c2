/// Runs blocking tasks in parallel, for all modules: {@link io.skerry.proto.parallel.Parallel} for
/// a list, and {@link io.skerry.proto.parallel.ForkGroup} for work that is discovered on the way.
@NullMarked
package io.skerry.proto.parallel;

import org.jspecify.annotations.NullMarked;
