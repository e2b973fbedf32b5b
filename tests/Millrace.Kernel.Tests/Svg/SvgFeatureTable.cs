namespace Millrace.Kernel.Tests.Svg;

/// <summary>
/// The presentation properties, geometry properties and text attributes of SVG 2, and the related properties of CSS.
/// Each line is a <see cref="SvgFeatureSample"/>.
/// </summary>
internal static class SvgFeatureTable
{
    public const string Painting =
        """
        Same     rect      color: blue | fill:currentColor
        Style    ramp      color-interpolation: linearRGB
        Same     matrix    color-interpolation-filters: sRGB
        Inert    rect      color-rendering: optimizeSpeed
        Inert    rect      cursor: pointer
        Same     rect      display: none
        Same     none      display: initial
        Same     none      display: flex
        Same     rect      fill: blue
        Same     rect      fill: initial
        Same     rect      fill: light-dark(rgb(0, 0, 255), rgb(0, 255, 0))
        Rejected rect      fill: oklch(60% .2 240)
        Same     rect      fill-opacity: 20%
        Same     path      fill-rule: evenodd
        Same     rect      filter: url(#blur)
        Same     rect      filter: invert(1)
        Same     rect      -webkit-filter: opacity(0)
        Rejected rect      filter: opacity(calc(1 - 1))
        Same     flood     flood-color: blue
        Same     flood     flood-opacity: .3
        Same     image     image-rendering: pixelated
        Same     overlap   isolation: isolate
        Same     light     lighting-color: blue
        Same     thin      marker: url(#dot)
        Same     thin      marker-end: url(#dot)
        Same     thin      marker-mid: url(#dot)
        Same     thin      marker-start: url(#dot)
        Same     overlap   mix-blend-mode: difference
        Same     rect      opacity: 0%
        Same     rect      opacity: calc(1 - 1)
        Same     rect      opacity: clamp(0, (3 - 1) / 4 - .1 * 2, 1)
        Rejected rect      opacity: calc(sin(0))
        Same     rect      fill-opacity: min(20%, 90%)
        Same     line      stroke-opacity: calc(-1)
        Same     gradient  stop-opacity: calc(0)
        Same     flood     flood-opacity: max(.1, .3)
        Same     viewport  overflow: visible
        Same     stroked   paint-order: stroke
        Inert    rect      pointer-events: none
        Inert    rect      shape-rendering: crispEdges
        Same     gradient  stop-color: blue
        Same     gradient  stop-opacity: 0
        Same     rect      stroke: blue | stroke-width:8
        Same     line      stroke-dasharray: 20 10
        Same     line      stroke-dashoffset: 15 | stroke-dasharray:20 10
        Same     line      stroke-dashoffset: calc(5px * 3) | stroke-dasharray:20 10
        Rejected line      stroke-dasharray: calc(10px * 2) 10
        Same     line      stroke-linecap: square
        Same     line      stroke-linejoin: bevel | stroke-width:24
        Same     line      stroke-miterlimit: 1 | stroke-width:24
        Same     line      stroke-opacity: .3
        Same     line      stroke-width: 4
        Same     scaled    vector-effect: non-scaling-stroke
        Same     rect      visibility: collapse
        Same     hidden    visibility: initial
        Same     ring      pathLength: 100 | stroke-dasharray:75 100
        Same     line      pathLength: 1 | stroke-dasharray:1;stroke-dashoffset:.4
        """;

    public const string Geometry =
        """
        Same     circle    cx: 100px
        Same     circle    cy: 20px
        Same     circle    r: 10px
        Same     ellipse   rx: 10px
        Same     ellipse   ry: 35px
        Same     rect      x: 80px
        Same     rect      y: 40px
        Same     rect      width: 20px
        Same     rect      height: 20px
        Same     bare      width: calc(100% - 50px)
        Same     rect      height: calc(50vh - 1em)
        Same     rect      width: 10vw
        Rejected rect      width: calc(20px * exp(0))
        Same     viewport  width: calc(100% - 100px)
        Same     viewport  x: calc(50% - 20px)
        Same     text      y: calc(35px*2)
        Rejected text      y: calc(50% + 30px)
        Same     circle    r: calc(10% + 2px)
        Same     ellipse   rx: min(10px, 50%)
        Same     rect      x: calc(100% - 60px)
        Same     line      stroke-width: calc(2px * 2)
        Same     text      font-size: calc(50% + 4px)
        Same     path      d: path('M10 10H90V70Z')
        Same     rect      transform: translate(30px, 10px)
        Same     rect      transform: translate(25%, 10%)
        Same     rect      transform: translateX(-50%) | transform-box:fill-box
        Same     rect      transform: translate3d(30px, 10px, 0) rotateZ(.02turn)
        Same     polygon   transform: rotateX(180deg) translateZ(0) | transform-origin:center
        Rejected rect      transform: matrix3d(1,0,0,0, 0,1,0,0, 0,0,1,0, 40,0,0,1)
        Same     rect      transform-origin: center | transform:rotate(180deg)
        Same     rect      transform-origin: 70 40 | transform:rotate(90deg)
        Same     rect      transform-origin: bottom right | transform:scale(.5)
        Same     inner     transform-origin: 50% 50% | transform:rotate(180deg)
        Same     rect      transform-box: fill-box | transform:rotate(90deg);transform-origin:center
        Same     stroked   transform-box: stroke-box | transform:scale(.5)
        Same     curve     transform-box: fill-box | transform:rotate(180deg);transform-origin:center
        Same     group     transform-box: fill-box | transform:scaleX(-1);transform-origin:center
        Rejected text      transform-box: fill-box | transform:rotate(180deg);transform-origin:center
        Inert    text      transform-box: fill-box | transform:translate(9px, 9px) scale(1)
        Same     rect      translate: 30px 10%
        Same     rect      rotate: 20deg | transform:translate(20px)
        Same     rect      scale: .5 | transform-origin:center
        Same     rect      scale: 0
        Same     rect      scale: 1 0%
        Same     rect      transform: scale(0)
        Same     polygon   rotate: x 180deg | transform-origin:center
        Rejected rect      rotate: 1 1 0 60deg
        Same     rect      translate: 30px 10px 5px
        Same     rect      -webkit-transform: translate(30px, 10px)
        Same     rect      -webkit-transform-origin: center | -webkit-transform:rotate(180deg)
        Rejected rect      offset-path: path('M40 20H90')
        Rejected rect      offset: path('M40 20H90')
        Inert    rect      backface-visibility: hidden | transform:rotateY(180deg);transform-origin:center
        Rejected rect      all: initial
        """;

    public const string Clipping =
        """
        Inert    image     clip: rect(10px, 40px, 40px, 10px)
        Same     rect      clip-path: url(#left)
        Same     rect      clip-path: inset(0 50% 0 0)
        Same     rect      clip-path: inset(5px 10px round 15px)
        Same     stroked   clip-path: inset(10px)
        Same     stroked   clip-path: inset(0) fill-box
        Same     group     clip-path: inset(0 30px 0 0)
        Same     image     clip-path: circle(40%)
        Same     rect      clip-path: circle(20px at 25% center)
        Same     rect      clip-path: circle()
        Same     rect      -webkit-clip-path: circle(30%)
        Same     rect      clip-path: ellipse(50% 25%)
        Same     curve     clip-path: polygon(0 0, 100% 0, 50% 100%)
        Same     rect      clip-path: path('M0 0H70V80H0Z') view-box
        Same     rect      clip-path: path('M0 0H30V30H0Z')
        Rejected rect      clip-path: xywh(0 0 50% 50%)
        Rejected text      clip-path: inset(0 40px 0 0)
        Inert    text      clip-path: inset(0)
        Same     clip      clip-rule: evenodd
        Same     rect      mask: url(#white)
        Same     rect      mask: url(#dark) alpha
        Same     rect      mask-image: url(#white)
        Rejected rect      mask-image: linear-gradient(to right, #000 50%, transparent 50%)
        Rejected rect      -webkit-mask: linear-gradient(to right, #000 50%, transparent 50%)
        Same     shared    mask-mode: alpha | mask-image:url(#dark)
        Same     mask      mask-type: alpha
        Same     rect      -webkit-mask-image: url(#white)
        """;

    public const string Text =
        """
        Same     text      alignment-baseline: central
        Same     span      baseline-shift: 12px
        Similar  span      baseline-shift: super
        Similar  span      baseline-shift: sub
        Same     hebrew    direction: rtl
        Same     text      dominant-baseline: central
        Same     text      dominant-baseline: middle
        Similar  text      dominant-baseline: hanging
        Same     text      font: bold 24px DejaVu Serif
        Same     text      font-family: Liberation Mono
        Style    serif     font-feature-settings: 'smcp'
        Style    kerned    font-kerning: none
        Same     text      font-size: 20px
        Style    text      font-size-adjust: .3
        Inert    text      font-stretch: expanded
        Same     text      font-style: italic | font-family:Liberation Serif
        Same     serif     font-variant: small-caps
        Style    serif     font-variant-caps: small-caps
        Style    serif     font-variant-numeric: oldstyle-nums
        Similar  span      font-variant-position: super | font-family:Noto Sans
        Same     text      font-weight: bold
        Inert    text      glyph-orientation-horizontal: 90
        Inert    column    glyph-orientation-vertical: 0 | writing-mode:vertical-rl
        Inert    text      inline-size: 50px
        Same     text      letter-spacing: 6px
        Inert    text      line-height: 3
        Inert    text      shape-inside: url(#left)
        Inert    text      shape-subtract: url(#left)
        Inert    text      text-align: right
        Same     text      text-anchor: middle
        Similar  text      text-decoration: line-through
        Similar  text      text-decoration: underline
        Similar  text      text-decoration: overline
        Similar  parent    text-decoration: line-through
        Similar  text      text-decoration: line-through solid red
        Similar  text      text-decoration-line: line-through
        Similar  parent    text-decoration-line: line-through
        Inert    text      text-decoration-color: blue
        Style    text      text-decoration-style: wavy | text-decoration:underline
        Inert    text      text-indent: 30px
        Style    column    text-orientation: upright | writing-mode:vertical-rl
        Inert    text      text-overflow: ellipsis
        Rejected text      -webkit-text-security: disc
        Inert    column    text-rendering: optimizeLegibility
        Style    text      text-shadow: 8px 8px blue
        Same     text      text-transform: uppercase
        Same     parent    text-transform: capitalize
        Same     text      unicode-bidi: bidi-override | direction:rtl;text-anchor:end
        Inert    span      vertical-align: super
        Same     spaces    white-space: pre
        Style    text      word-spacing: 20px
        Same     column    writing-mode: vertical-rl
        Same     column    writing-mode: vertical-lr
        Same     hancolumn writing-mode: tb
        Same     text      x: 10 40 70 90 110 135
        Same     span      x: 120 90
        Same     text      y: 30 50 70
        Same     span      dx: 8 20
        Same     span      dy: -15 15
        Style    text      rotate: 30
        Style    text      textLength: 125
        Inert    text      lengthAdjust: spacingAndGlyphs
        Same     spaces    xml:space: preserve
        Inert    outer     xml:space: preserve
        Inert    outer     white-space: pre
        Same     han       lang: ja
        Same     han       xml:lang: ja
        Rejected textpath  startOffset: 50
        Rejected textpath  method: stretch
        Rejected textpath  spacing: auto
        Rejected textpath  side: right
        Rejected textpath  path: M10 70H150
        """;
}
