/// Carries accounts, credentials and site descriptions between the sides of a link.
@NullMarked
package io.skerry.mirror.access;

import org.jspecify.annotations.NullMarked;
