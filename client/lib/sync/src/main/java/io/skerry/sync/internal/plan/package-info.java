/// Pure functions that turn two observed trees and their common base into steps.
@NullMarked
package io.skerry.sync.internal.plan;

import org.jspecify.annotations.NullMarked;
