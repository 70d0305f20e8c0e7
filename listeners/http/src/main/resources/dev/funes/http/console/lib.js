// The only module that names the third-party libraries, which the node serves from WebJars.
export { html, svg, nothing, render } from "/console/lib/lit-html/lit-html.js";
export { keyed } from "/console/lib/lit-html/directives/keyed.js";
export { ref } from "/console/lib/lit-html/directives/ref.js";
export { repeat } from "/console/lib/lit-html/directives/repeat.js";
export { default as uPlot } from "/console/lib/uplot/uPlot.esm.js";
