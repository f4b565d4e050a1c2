/// The two sides of a link, its local directory, and the planner that decides its next step.
@NullMarked
package io.skerry.mirror.link;

import org.jspecify.annotations.NullMarked;
