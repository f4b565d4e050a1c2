import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { html } from '../../lib/html.js';
import { theme } from '../../lib/theme.js';
import { Async } from '../../ui/components.js';
import { byteRate, callRate, latency, meanLatency, useTraffic } from './model.js';

const HEIGHT = 150;
const MIN_WINDOW_SECONDS = 60;
const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', hourCycle: 'h23' });

const callSeries = (measure) => [
  ['Read', (point) => measure(point.storage?.reads)],
  ['Write', (point) => measure(point.storage?.writes)],
  ['Metadata', (point) => measure(point.metadata?.requests)],
];

// `minTop` is the smallest extent of the vertical axis, and `steps` are the allowed distances between its ticks.
const CHARTS = [
  {
    title: 'Throughput',
    note: 'All replicas',
    format: byteRate,
    minTop: 1024,
    steps: Array.from({ length: 50 }, (_, power) => 2 ** power),
    series: [['Read', (point) => point.storage?.readBytes], ['Write', (point) => point.storage?.writtenBytes]],
  },
  { title: 'Requests', note: 'All servers', format: callRate, minTop: 4, series: callSeries((load) => load?.calls) },
  { title: 'Latency', note: 'Mean, on servers', format: latency, minTop: 0.001, series: callSeries(meanLatency) },
];

/** Returns the indexes of values between two gaps, which a line cannot show. */
const isolatedPoints = (plot, series) =>
  plot.data[series].flatMap((value, i, all) => (value != null && all[i - 1] == null && all[i + 1] == null ? [i] : []));

function plotOptions({ format, minTop, steps, series }, element, onCursor) {
  const token = (name) => getComputedStyle(element).getPropertyValue(name).trim();
  const axis = { stroke: token('--muted'), font: `11px ${token('--font')}`, ticks: { show: false } };
  const line = (color) => ({
    stroke: color,
    fill: `${color}18`,
    width: 1.5,
    points: { show: false, filter: isolatedPoints, size: 4, fill: color },
  });
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'traffic' }, bind: { dblclick: () => null } },
    hooks: { setCursor: [(plot) => onCursor(plot.cursor.idx)] },
    scales: { y: { range: (_, min, max) => [0, Math.max(minTop, max * 1.1)] } },
    axes: [
      {
        ...axis,
        size: 28,
        gap: 9,
        space: 70,
        grid: { show: false },
        values: (_, ticks) => ticks.map((seconds) => CLOCK.format(seconds * 1000)),
      },
      {
        ...axis,
        ...(steps && { incrs: steps }),
        size: (_, labels) => 14 + 6 * Math.max(4, ...(labels ?? []).map((label) => label.length)),
        space: 24,
        grid: { stroke: token('--border'), width: 1 },
        values: (_, ticks) => ticks.map(format),
      },
    ],
    series: [{}, ...series.map((_, i) => line(token(`--chart-${i + 1}`)))],
  };
}

function usePlot(chart, traffic, onCursor) {
  const element = useRef();
  const plot = useRef();
  const themeName = theme.use();
  useLayoutEffect(() => {
    plot.current = new uPlot(plotOptions(chart, element.current, onCursor), [], element.current);
    const resizes = new ResizeObserver(([it]) => plot.current.setSize({ width: it.contentRect.width, height: HEIGHT }));
    resizes.observe(element.current);
    return () => {
      resizes.disconnect();
      plot.current.destroy();
    };
  }, [themeName]);
  useLayoutEffect(() => {
    const times = traffic.points.map((point) => Date.parse(point.time) / 1000);
    const values = chart.series.map(([, value]) => traffic.points.map((point) => value(point) ?? null));
    const start = Date.parse(traffic.points.find((point) => point.metadata)?.time ?? traffic.now) / 1000;
    const max = Date.parse(traffic.now) / 1000;
    plot.current.setData([times, ...values], false);
    plot.current.setScale('x', { min: Math.min(start, max - MIN_WINDOW_SECONDS), max });
  }, [themeName, traffic]);
  return element;
}

function Chart({ chart, traffic }) {
  const { title, note, series, format } = chart;
  const [cursor, setCursor] = useState(null);
  const element = usePlot(chart, traffic, setCursor);
  const hovered = traffic.points[cursor];
  const known = series.flatMap(([, value]) => traffic.points.map(value)).filter((value) => value != null);
  const placeholder = traffic.points.some((point) => point.metadata) ? 'No requests yet' : 'Waiting for data';
  const summary = known.length ? `peak ${format(Math.max(...known))}` : placeholder;
  return html`
    <section class="card chart" aria-label=${title}>
      <div class="spread">
        <h2>${title}</h2>
        <span class="muted small">${hovered ? CLOCK.format(new Date(hovered.time)) : note}</span>
      </div>
      <dl>
        ${series.map(([name, value], i) => html`
          <div style=${{ '--tone': `var(--chart-${i + 1})` }}>
            <dt class="dot muted small">${name}</dt>
            <dd>${format(value(hovered ?? traffic.points.at(-1)))}</dd>
          </div>`)}
      </dl>
      <div class="plot" ref=${element} role="img" aria-label="${title} over time: ${summary}"
        data-placeholder=${known.length ? null : placeholder} />
    </section>`;
}

export function TrafficCharts() {
  const query = useTraffic();
  return html`
    <${Async} query=${query}>
      ${(traffic) => html`
        <div class="charts">${CHARTS.map((chart) => html`<${Chart} chart=${chart} traffic=${traffic} />`)}</div>`}
    <//>`;
}
