/// The values in a health report, and the stable codes of problems, notices and start refusals.
@NullMarked
package io.skerry.proto.health;

import org.jspecify.annotations.NullMarked;
