# Checks the styles against `.browserslistrc`, with MDN's compatibility data.
plugins: [stylelint-browser-compat]
rules:
  plugin/browser-compat:
    - true
    - allow:
        # These only add something: a browser that lacks one shows every page whole.
        features:
          # Each follows a declaration that all browsers know: `vh`, and `center`.
          - types.length.viewport_percentage_units_dynamic
          - properties.align-content.flex_context.safe_unsafe
          # Without it, the seesaw's angle is inherited, which costs some time.
          - at-rules.property
          - at-rules.property.inherits
          - at-rules.property.initial-value
          - at-rules.property.syntax
          # Safari before 16.4 draws an outline without round corners.
          - properties.outline
          # Cosmetic details.
          - properties.accent-color
          - properties.font-variant-emoji
          - properties.resize
          - properties.text-wrap
          # These adjust a behaviour that only the browsers which know them have.
          - at-rules.media.prefers-contrast
          - properties.-webkit-tap-highlight-color
          - properties.-webkit-touch-callout
          - properties.forced-color-adjust
          - properties.text-size-adjust
  # What the plugin overlooks: nested rules and container units.
  max-nesting-depth: [0, { ignoreAtRules: [keyframes] }]
  unit-disallowed-list: [cqw, cqh, cqi, cqb, cqmin, cqmax]
