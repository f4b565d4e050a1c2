/// Commands that create namespaces and change their settings and roles.
@NullMarked
package io.skerry.metadata.command.policy;

import org.jspecify.annotations.NullMarked;
