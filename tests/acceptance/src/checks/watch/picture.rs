//! The dashboard as SVG: its layout, units, thresholds and answers, without Grafana, which no distribution has.

use std::time::SystemTime;

use serde_json::Value;

use super::prometheus::unix_s;

/// Pixels of one cell of Grafana's grid, which has 24 columns.
const CELL: (f64, f64) = (70.0, 32.0);
const COLOURS: [&str; 8] =
    ["#73bf69", "#f2cc0c", "#8ab8ff", "#ff780a", "#f2495c", "#5794f2", "#b877d9", "#37c2b0"];
const LETTER: f64 = 6.2;

/// One series with its name in the legend.
pub(super) struct Line {
    pub(super) name: String,
    pub(super) points: Vec<(f64, f64)>,
}

pub(super) struct Picture {
    /// First and last second of the graphs.
    time: (f64, f64),
    /// When an alert fired.
    marks: Vec<f64>,
    /// How far repeated rows have pushed the panels down, and where the lowest ends, in cells.
    shift: f64,
    bottom: f64,
    shapes: Vec<String>,
}

#[derive(Clone, Copy)]
struct Frame {
    x: f64,
    y: f64,
    width: f64,
    height: f64,
}

impl Picture {
    pub(super) fn new(begun: SystemTime, alerts: &[Line]) -> Self {
        let marks = alerts.iter().flat_map(|alert| &alert.points).map(|(at, _)| *at).collect();
        let time = (unix_s(begun), unix_s(SystemTime::now()));
        Self { time, marks, shift: 0.0, bottom: 0.0, shapes: Vec::new() }
    }

    pub(super) fn draw(&mut self, panel: &Value, title: &str, lines: &[Line]) {
        let [x, y, w, h] =
            ["x", "y", "w", "h"].map(|it| panel["gridPos"][it].as_f64().unwrap_or_default());
        if panel["type"] == "row" {
            self.shift = self.bottom - y;
        }
        self.bottom = self.bottom.max(y + self.shift + h);
        let (x, y) = (x * CELL.0 + 3.0, (y + self.shift) * CELL.1 + 3.0);
        let (width, height) = (w * CELL.0 - 6.0, h * CELL.1 - 6.0);
        if panel["type"] != "row" {
            self.shapes.push(format!(
                "<rect x='{x}' y='{y}' width='{width}' height='{height}' fill='#181b1f'/>"
            ));
        }
        self.write((x + 8.0, y + 19.0), 14, "white", title);
        let inner = Frame { x: x + 8.0, y: y + 32.0, width: width - 16.0, height: height - 40.0 };
        let field = &panel["fieldConfig"]["defaults"];
        match panel["type"].as_str() {
            Some("stat") => self.stat(inner, field, lines),
            Some("timeseries") => {
                self.graph(inner, field, lines, panel["options"]["legend"]["showLegend"] != false)
            }
            _ => {}
        }
    }

    pub(super) fn svg(&self) -> String {
        let (width, height, shapes) = (24.0 * CELL.0, self.bottom * CELL.1, self.shapes.join("\n"));
        format!(
            "<svg xmlns='http://www.w3.org/2000/svg' width='{width}' height='{height}' font-family='sans-serif'>\n\
             <rect width='100%' height='100%' fill='#111217'/>\n{shapes}\n</svg>\n"
        )
    }

    fn stat(&mut self, Frame { x, mut y, .. }: Frame, field: &Value, lines: &[Line]) {
        for (name, (_, value)) in lines.iter().filter_map(|it| Some((&it.name, *it.points.last()?)))
        {
            let steps = field["thresholds"]["steps"].as_array().into_iter().flatten();
            let step =
                steps.rev().find(|step| step["value"].as_f64().is_none_or(|from| value >= from));
            let colour = step.and_then(|step| step["color"].as_str()).filter(|it| *it != "text");
            let word = field["mappings"][0]["options"][value.to_string()]["text"].as_str();
            let figure = word.map_or_else(|| in_unit(value, field), str::to_owned);
            self.write((x, y + 18.0), 19, colour.unwrap_or("white"), &figure);
            let beside = (x + 12.0 * figure.len() as f64 + 6.0, y + 18.0);
            self.write(if lines.len() > 1 { beside } else { (x, y + 38.0) }, 10, "silver", name);
            y += 27.0;
        }
    }

    fn graph(&mut self, frame: Frame, field: &Value, lines: &[Line], has_legend: bool) {
        let Frame { x, y, width, height } = frame;
        let height = if has_legend { height - 42.0 } else { height };
        let top =
            lines.iter().flat_map(|it| &it.points).fold(1e-9, |top, (_, value)| value.max(top));
        let (first, last) = self.time;
        let across = |at: f64| x + 62.0 + (width - 62.0) * (at - first) / (last - first);
        self.write((x, y + 8.0), 10, "silver", &in_unit(top, field));
        self.write((x, y + height), 10, "silver", "0");
        let mark = |at: &f64| {
            format!(
                "<path d='M{:.0} {y} v{height}' stroke='red' stroke-opacity='.2' stroke-width='3'/>",
                across(*at)
            )
        };
        self.shapes.extend(self.marks.iter().map(mark));
        let mut legend = (x, y + height + 16.0);
        for (line, colour) in lines.iter().zip(COLOURS.iter().cycle()) {
            let point = |(at, value): &(f64, f64)| {
                format!("{:.0},{:.0} ", across(*at), y + height * (1.0 - value / top))
            };
            let points =
                String::from_iter(line.points.iter().filter(|(at, _)| *at <= last).map(point));
            self.shapes
                .push(format!("<polyline points='{points}' fill='none' stroke='{colour}'/>"));
            let length = LETTER * (line.name.len() + 2) as f64;
            if legend.0 + length > x + width {
                legend = (x, legend.1 + 13.0);
            }
            if has_legend {
                self.write(legend, 10, colour, &line.name);
            }
            legend.0 += length;
        }
    }

    fn write(&mut self, (x, y): (f64, f64), size: u8, colour: &str, text: &str) {
        let text = text.replace('&', "&amp;").replace('<', "&lt;");
        self.shapes.push(format!(
            "<text x='{x:.0}' y='{y:.0}' font-size='{size}' fill='{colour}'>{text}</text>"
        ));
    }
}

fn in_unit(value: f64, field: &Value) -> String {
    match field["unit"].as_str().unwrap_or_default() {
        "s" => format!("{:.1} ms", value * 1e3),
        "percentunit" => format!("{:.1} %", value * 1e2),
        "bytes" if value >= 1e9 => format!("{:.1} GB", value / 1e9),
        "bytes" => format!("{:.0} MB", value / 1e6),
        "ops" => format!("{value:.0}/s"),
        "suffix: days" => format!("{value:.1} days"),
        _ => format!("{value:.0}"),
    }
}
