<?xml version="1.0" encoding="UTF-8"?>
<openbox_menu xmlns="http://openbox.org/3.4/menu">
  <menu id="keyboards" label="Keyboard">
    <item label="_English"><action name="Execute"><command>setxkbmap us basic</command></action></item>
    <item label="_Marathi · मराठी"><action name="Execute"><command>setxkbmap in marathi</command></action></item>
    <item label="_Hindi · हिन्दी"><action name="Execute"><command>setxkbmap in deva</command></action></item>
    <item label="_Urdu · اردو"><action name="Execute"><command>setxkbmap in urd-phonetic</command></action></item>
    <item label="_Bengali · বাংলা"><action name="Execute"><command>setxkbmap in ben</command></action></item>
    <item label="_Gujarati · ગુજરાતી"><action name="Execute"><command>setxkbmap in guj</command></action></item>
    <item label="_Sindhi · سنڌي"><action name="Execute"><command>setxkbmap pk snd</command></action></item>
    <item label="_Kannada · ಕನ್ನಡ"><action name="Execute"><command>setxkbmap in kan</command></action></item>
    <item label="_Telugu · తెలుగు"><action name="Execute"><command>setxkbmap in tel</command></action></item>
  </menu>
</openbox_menu>
