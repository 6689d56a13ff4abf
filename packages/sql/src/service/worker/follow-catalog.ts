/** Tells a service when there are views, for which it needs a worker. */
import { pauseOn } from '@odradek/world';
import type { OwnParts } from '../lifecycle/parts.ts';

interface Listeners {
  onChange?(): void;
  /** Called once the catalog is read, and when the answer changes. */
  onViews(hasViews: boolean): void;
}

/** A catalog that does not exist yet cannot be followed. */
const CATALOG_POLL_MS = 3000;

/** Never rejects. The listeners are called until the service stops. */
export async function followCatalog(
  { platform, catalog, report, stopping }: OwnParts,
  listeners: Listeners,
): Promise<void> {
  let hadViews: boolean | undefined;
  const tell = (): void => {
    if (stopping.aborted) return;
    listeners.onChange?.();
    const { views, unreadableViews } = catalog.known;
    const hasViews = views.size + unreadableViews.size > 0;
    if (hasViews === hadViews) return;
    hadViews = hasViews;
    listeners.onViews(hasViews);
  };
  let hasWarned = false;
  while (!stopping.aborted) {
    try {
      await catalog.contents();
      // Not earlier, since a part of the catalog may have a view that was dropped later.
      catalog.onChange = tell;
      tell();
      if (catalog.isOpen) return;
    } catch (error) {
      if (!hasWarned && !stopping.aborted)
        report.warn('cannot read the SQL catalog, so no view runs here yet', {
          error: String(error),
        });
      hasWarned = true;
    }
    await pauseOn(platform.clock, CATALOG_POLL_MS, stopping);
  }
}
